/** The two directions of durable messages. */
export type Axis = 'inbox' | 'outbox'

/**
 * The state of a message. Inbox and outbox share these values. Users see each state under a status name, which can
 * differ between inbox and outbox:
 *
 * | state | inbox | outbox |
 * | --- | --- | --- |
 * | `awaiting` | Pending | Pending |
 * | `leased` | Processing | Publishing |
 * | `succeeded` | Completed | Published |
 * | `retryScheduled` | Failed | Failed |
 * | `parked` | DeadLettered | DeadLettered |
 *
 * A message whose lease has expired is `retryScheduled`, and due.
 */
export type MessageState = 'awaiting' | 'leased' | 'succeeded' | 'retryScheduled' | 'parked'

/** Every `MessageState`. */
export const messageStates: readonly MessageState[] = Object.freeze([
  'awaiting',
  'leased',
  'succeeded',
  'retryScheduled',
  'parked',
] as const)

/** The public status names of an axis. */
type MessageStatus =
  'Pending' | 'Processing' | 'Publishing' | 'Completed' | 'Published' | 'Failed' | 'DeadLettered'

const inboxStatus: Readonly<Record<MessageState, MessageStatus>> = {
  awaiting: 'Pending',
  leased: 'Processing',
  succeeded: 'Completed',
  retryScheduled: 'Failed',
  parked: 'DeadLettered',
}

/** Translates a state to the name it has on an axis. */
export function statusOf(axis: Axis, state: MessageState): MessageStatus {
  if (axis === 'outbox') {
    if (state === 'leased') return 'Publishing'
    if (state === 'succeeded') return 'Published'
  }
  return inboxStatus[state]
}
