import type { HandlerContext, MessageBusContext } from '@litebus/core'
import { refuseProgress } from '../features/jobs/progress.ts'
import { encodeProgress } from '../features/job-values.ts'
import { progressKey } from './symbols.ts'

/** `context.reportProgress` as a function, for a context that is typed as `HandlerContext`. */
export function reportProgress(context: HandlerContext, progress: unknown): void {
  const given = Object(context) as Partial<MessageBusContext> & {
    readonly [progressKey]?: (text: string) => void
  }
  if (given[progressKey]) given[progressKey](encodeProgress(progress))
  else if (given.reportProgress) given.reportProgress(progress)
  else refuseProgress()
}
