import type { KeyUse, WorkStore } from '@litebus/core/adapter'

/** How much stored content needs one encryption key. */
export interface KeyInUse extends Readonly<Record<KeyUse['place'], number>> {
  /** Its id; absent for the content in clear text. */
  readonly keyId?: string
}

/** Sums the uses by key, clear text first. */
export async function keysInUse(work: Pick<WorkStore, 'keyUses'>): Promise<readonly KeyInUse[]> {
  const sums = new Map<string, Record<KeyUse['place'], number>>()
  for await (const { keyId = '', place, count } of work.keyUses()) {
    sums.getOrInsert(keyId, { unfinished: 0, deadLetters: 0, timers: 0, sagas: 0, retained: 0 })[place] +=
      count
  }
  return [...sums]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([keyId, sum]) => ({ ...(keyId !== '' && { keyId }), ...sum }))
}
