/* What the tests of the limits of steps share. */
import { defineWorkflow, type BusOptions, type StepOptions } from '@litebus/bus'
import { defineContract, defineJob } from '@litebus/core'

export type Options = Omit<BusOptions<unknown>, 'storage'>
export const summarize = defineJob<number>({ name: 'summarize', version: 1 })
export const bill = defineJob<number>({ name: 'bill', version: 1 })
export const ask = defineContract<number>({ name: 'ask', version: 1 })
export const range = (length: number) => Array.from({ length }, (_, n) => n)
export const entries = (length: number, message = 1) => range(length).map(() => ({ message }))
export const hourMs = 3_600_000

/** The time of a test bus also runs by itself. At this rate, only `advance` brings a token. */
export const hourly = { max: 1, perMs: hourMs }

/** A workflow that calls the provider once for each page. */
export const paging = (
  call: () => unknown,
  options: StepOptions = {},
  { group = 'default', isParallel = false } = {},
) =>
  defineWorkflow({
    contract: summarize,
    group,
    onCancel: 'stop',
    async handle(pages, { step }) {
      const page = (n: number) => step(`page ${String(n)}`, call, options)
      if (isParallel) await Promise.all(range(pages).map(page))
      else for (const n of range(pages)) await page(n)
    },
  })
