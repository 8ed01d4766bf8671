import { setTimeout as delay } from 'node:timers/promises'

/** A number of messages in a period. */
export interface Load {
  readonly messages: number
  readonly ms: number
}

/** Milliseconds of a clock that all processes share. */
export const now = (): number => Number(process.hrtime.bigint()) / 1e6

/** Sends at independent random times, as in a Poisson process. No call waits for an earlier one. */
export async function atRandomTimes({ messages, ms }: Load, send: () => Promise<unknown>): Promise<void> {
  await Promise.all([
    delay(ms),
    ...Array.from({ length: messages }, () => delay(Math.random() * ms).then(send)),
  ])
}
