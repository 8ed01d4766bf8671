/* A workflow that collects its signals until the event `finished`, unless an event cancels it. */
import { byKey, defineWorkflow } from '@litebus/bus'
import { defineContract, defineJob } from '@litebus/core'

interface Keyed {
  readonly keys: readonly string[]
  readonly n: number
}

export const collect = defineJob<Keyed, number[]>({ name: 'collect', version: 1 })
export const noted = defineContract<Keyed>({ name: 'noted', version: 1 })
export const dropped = defineContract<Keyed>({ name: 'dropped', version: 1 })
export const finished = defineContract<null>({ name: 'finished', version: 1 })

export const collector = defineWorkflow({
  contract: collect,
  onCancel: 'stop',
  keys: ({ keys }) => [...keys, 'all'],
  cancelOn: [byKey(dropped, ({ keys }) => keys)],
  signalOn: [byKey(noted, ({ keys }) => keys), byKey(finished, () => 'all')],
  async handle(_, { receive }) {
    for (const notes: number[] = []; ;) {
      const next = await receive(
        `signal ${String(notes.length)}`,
        { noted, finished },
        { timeoutMs: 3_600_000 },
      )
      if (next.state === 'timedOut' || next.signal === 'finished') return notes
      notes.push(next.payload.n)
    }
  },
})
