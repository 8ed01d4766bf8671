import type { MessageBus } from '@litebus/bus'

/** What a worker tells the process that started it. */
export type WorkerNews =
  { readonly kind: 'ready' } | { readonly kind: 'began'; readonly orderId: string; readonly attempt: number }

/** Sends news to the process that started this worker. */
export function tell(news: WorkerNews): void {
  process.send?.(news)
}

/** Runs the bus of a worker process until that process is told to stop. */
export async function runWorker(bus: Pick<MessageBus, 'start' | 'run'>): Promise<void> {
  // Whoever started this process is gone: nobody would end it any more.
  process.once('disconnect', () => process.exit(1))
  await bus.start()
  tell({ kind: 'ready' })
  await bus.run()
  process.channel?.unref()
}
