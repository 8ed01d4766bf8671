import { setTimeout as sleep } from 'node:timers/promises'
import { defineWorkflow } from '@litebus/bus'
import { defineJob } from '@litebus/core'

export const report = defineJob<void, { words: number }>({ name: 'report', version: 1 })

/** The example has no language model, so it dictates a fixed text. */
async function* dictate(section: string, signal: AbortSignal): AsyncIterable<string> {
  for (let day = 1; day <= 10; day += 1)
    for (const word of `On day ${String(day)}, the ${section} were in order.`.split(' '))
      yield await sleep(50, `${word} `, { signal })
}

/** Writes one section in each step. The steps of all reports share the rate of the group `model`. */
export const writeReport = defineWorkflow({
  contract: report,
  async handle(_, { step }) {
    let words = 0
    for (const section of ['orders', 'invoices', 'refunds'])
      words += await step(
        section,
        async ({ reportOutput, signal }) => {
          let count = 0
          for await (const word of dictate(section, signal)) {
            reportOutput(word)
            count += 1
          }
          return count
        },
        { limitsOf: 'model' },
      )
    return { words }
  },
})
