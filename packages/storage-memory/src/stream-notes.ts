import type { Clock } from '@litebus/core'
import type { StreamNote, StreamNotes } from '@litebus/core/adapter'

/** Creates an empty set of notes. */
export function createMemoryStreamNotes(clock: Clock): StreamNotes {
  const rows = new Map<string, StreamNote & { readonly notedAt: number }>()
  const keyOf = ({ stream, fact }: StreamNote): string => `${stream} ${fact}`
  const set: StreamNotes['set'] = (note) => {
    rows.set(keyOf(note), { ...note, notedAt: clock.monotonic() })
    return Promise.resolve()
  }
  return {
    list: () =>
      Promise.resolve(
        [...rows.values()].map(({ notedAt, ...note }) => ({ ...note, ageMs: clock.monotonic() - notedAt })),
      ),
    set,
    add: (note) => set({ ...note, value: note.value + (rows.get(keyOf(note))?.value ?? 0) }),
  }
}
