import { InvalidOperationError } from '@litebus/core'
import type { Delivery, TransportBrowser } from '@litebus/core/adapter'
import type { ResolvedOptions } from './broker-options.ts'
import { isItselfFor, targetOf } from './broker-targets.ts'
import { HeldLetters } from './held-letters.ts'
import type { OpenPlace } from './place.ts'
import { tooMuch } from './size-errors.ts'

/** Browses without receiving: no message is held, and other consumers are not affected. */
export async function browse(
  browser: TransportBrowser,
  { transport, source, maxHeldBytes: maxBytes }: ResolvedOptions,
  { name, limit }: { readonly name: string; readonly limit: number },
): Promise<OpenPlace> {
  const seen = new HeldLetters(name, 0)
  seen.keepNoMore()
  const onDelivery = (delivery: Delivery): void => {
    seen.add(delivery)
  }
  const atOnce = await browser.browse(source, limit + 1, { maxBytes, onDelivery })
  if (atOnce.reduce((sum, { message }) => sum + message.body.byteLength, 0) > maxBytes)
    throw tooMuch(source, { maxBytes, letters: atOnce.length })
  atOnce.forEach(onDelivery)
  const refuse = (): Promise<never> =>
    Promise.reject(
      new InvalidOperationError(`expected ${name} to be used read-only, found an attempt to change it`),
    )
  return {
    letters: seen.first(limit),
    hasMore: seen.size > limit,
    seesReturns: false,
    targetOf,
    isItself: isItselfFor(transport, source),
    publish: refuse,
    settle: refuse,
    purge: refuse,
    aftermath: refuse,
    close: () => Promise.resolve(),
  }
}
