import { expect, it } from '@jest/globals'
import { fc } from '../../../integration-tests/support/random/fast-check.ts'
import { createLinkedList, type ListEntry } from '../src/adapter.ts'

it('holds what a Set holds, in the same order, also when an entry is removed twice or after a clear', async () => {
  const step = fc.oneof(fc.constantFrom('add', 'add', 'add', 'add', 'clear'), fc.nat(8))
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20 }), (steps) => {
      const list = createLinkedList<number>()
      const model = new Set<number>()
      const entries: ListEntry[] = []
      for (const next of steps) {
        if (next === 'add') {
          model.add(entries.length)
          entries.push(list.add(entries.length))
        } else if (next === 'clear') {
          model.clear()
          list.clear()
        }
        const index = typeof next === 'number' ? next : -1
        expect(entries[index]?.remove() ?? false).toBe(model.delete(index))
        expect([list.values(), list.size, list.first]).toEqual([[...model], model.size, [...model][0]])
      }
    }),
  )
})
