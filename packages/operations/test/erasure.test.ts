import { expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import type { FamilyMember, FamilyStore } from '@litebus/core/adapter'
import { memoryStorage } from '@litebus/storage-memory'
import { createOperations } from '../src/index.ts'

it('reads only some jobs of a large tenant, and advises cancelling their parent', async () => {
  const memberOf = (id: string, children: readonly string[] = []) =>
    ({
      id,
      tenantId: 'acme',
      contractName: 'order',
      state: 'delayed',
      isWorkflow: true,
      steps: [{ name: 'items', kind: 'children', children }],
    }) as unknown as FamilyMember
  const [parent, children] = [uuidV7(), Array.from({ length: 5000 }, () => uuidV7())]
  const read = new Set<string>()
  const families: Partial<FamilyStore> = {
    select: ({ action }, limit) =>
      Promise.resolve(action === 'cancel' ? [...children, parent].slice(0, limit) : []),
    parentsOf: (ids) => Promise.resolve(ids.some((id) => id === children[0]) ? [parent] : []),
    read(ids) {
      for (const id of ids) read.add(id)
      return Promise.resolve(ids.map((id) => memberOf(id, id === parent ? children.slice(0, 1500) : [])))
    },
  }
  const storage = memoryStorage()
  Object.assign(storage.operations.families, families)
  const plan = await createOperations({ storage }).previewErasure({ tenant: 'acme' })
  expect(read.size).toBe(1501)
  expect(plan.workflowsToCancel).toEqual([parent])
  expect(plan.warnings).toContainEqual(expect.stringContaining('at least'))
})
