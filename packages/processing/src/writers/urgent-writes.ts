import { processWide } from '@litebus/core/adapter'

/** The callbacks that are called whenever this process writes a message with the priority `high` to an outbox. */
export const urgentWriteListeners: Set<() => void> = processWide('urgentWriteListeners', () => new Set())
