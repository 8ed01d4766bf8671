import type { KeyUse } from '@litebus/core/adapter'
import { keyIdOf, keyIdsOf } from '@litebus/core/internal'
import type { AxisState } from './axis-state.ts'

const places = { queue: 'unfinished', dead: 'deadLetters', done: 'retained', gone: 'retained' } as const

/** One use for each piece of content that is not empty. */
export function usesOf(
  place: KeyUse['place'],
  contents: readonly (Uint8Array | string | undefined)[],
): KeyUse[] {
  return contents.flatMap((content = '') =>
    content.length === 0 ? [] : { keyId: keyIdOf(content), place, count: 1 },
  )
}

/** The keys of the payloads, results and error texts of a store. */
export function keyUsesOf({ byId, history }: AxisState): KeyUse[] {
  const rows = [...byId.values()]
  const failed = [
    ...rows.filter(({ place }) => place !== 'done'),
    ...history.letters().map(({ item }) => item),
  ]
  return [
    ...rows.flatMap(({ place, message }) =>
      keyIdsOf(message).map((keyId) => ({ keyId, place: places[place], count: 1 })),
    ),
    ...usesOf(
      'retained',
      rows.flatMap(({ result, progress, steps, signals, workflow, output = [] }) => [
        workflow?.accepted?.value,
        result,
        progress,
        ...[...(steps?.values() ?? []), ...(signals?.values() ?? []), ...output].map(({ value }) => value),
      ]),
    ),
    ...usesOf(
      'retained',
      failed.flatMap(({ failures }) => failures.map(({ text }) => text)),
    ),
  ]
}
