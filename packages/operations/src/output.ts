/* Reads and decrypts the output of a job. */
import { ArgumentError } from '@litebus/core'
import type { OutputEntry } from '@litebus/core/adapter'
import { isUuid } from '@litebus/core/internal'
import { readShape } from './arguments.ts'
import { lacksPayloads } from './hidden-errors.ts'
import type { Operations } from './operations-type.ts'
import type { Context } from './options.ts'
import type { MessagePayload, StepOutput } from './types.ts'

const newestBytes = 256 * 1024
const pageBytes = 64 * 1024

/** The entries with values after a position, a bounded number at a time. */
async function* entriesOf({ storage }: Context, id: string, position: number): AsyncGenerator<OutputEntry[]> {
  for (let after = position, hasMore = isUuid(id); hasMore;) {
    const [page] = await storage.inbox.output.read([{ id, after }], { maxEntries: 5000, maxBytes: 2 ** 20 })
    yield page?.entries.filter(({ value }) => value !== undefined) ?? []
    after = page?.entries.at(-1)?.position ?? after
    hasMore = page?.hasMore === true
  }
}

async function joined(
  { cipher }: Context,
  step: string,
  entries: readonly OutputEntry[],
): Promise<StepOutput> {
  const values: string[] = []
  for (const { value = '' } of entries) values.push((await cipher.decryptText('output', value)).slice(1, -1))
  // An entry without values stands for a gap.
  return { step, values: `[${values.filter(Boolean).join()}]`, ...(values.includes('') && { hasGap: true }) }
}

/** The newest part of the output. Rejects if it cannot be read, and resolves with the error if it cannot be decrypted. */
export async function readNewestOutput(
  context: Context,
  id: string,
): Promise<NonNullable<MessagePayload['output']> | Error> {
  let newest: readonly OutputEntry[] = []
  const firsts = new Map<string, number>()
  for await (const some of entriesOf(context, id, 0)) {
    for (const { step, position } of some) firsts.getOrInsert(step, position)
    const entries = [...newest, ...some]
    let bytes = 0
    // The entry that passes the limit is kept whole.
    newest = entries.slice(
      Math.max(
        0,
        entries.findLastIndex(({ size }) => (bytes += size) >= newestBytes),
      ),
    )
  }
  const byStep = Map.groupBy(newest, ({ step }) => step)
  const steps: StepOutput[] = []
  try {
    for (const [step, first] of firsts) {
      const entries = byStep.get(step) ?? []
      steps.push({
        ...(await joined(context, step, entries)),
        ...(entries[0]?.position !== first && { isCut: true }),
      })
    }
  } catch (error) {
    return error as Error
  }
  return { steps, hasMore: steps.some(({ isCut }) => isCut) }
}

/** See `Operations.output`. */
export async function readOutputPage(
  context: Context,
  id: string,
  request: NonNullable<Parameters<Operations['output']>[1]>,
): ReturnType<Operations['output']> {
  if (context.hideErrorTexts === true) throw lacksPayloads('read output')
  const { step = '', after = '0' } = readShape({ step: 'any?', after: 'text?' }, request)
  if (!/^\d{1,9}$/u.test(after))
    throw new ArgumentError('expected after to be the next of an earlier page, found another text')
  const page: OutputEntry[] = []
  let bytes = 0
  for await (const some of entriesOf(context, id, Number(after)))
    for (const entry of some.filter((one) => one.step === step)) {
      if (bytes >= pageBytes)
        return { ...(await joined(context, step, page)), next: String(page.at(-1)?.position) }
      page.push(entry)
      bytes += entry.size
    }
  return joined(context, step, page)
}
