import { expect, it } from '@jest/globals'
import { storageKind } from '../../../support/storages/tested-storages.ts'
import { checkAfterEachRun } from '../../../support/workflows/lifetime/on-bus.ts'
import { checkAfterEachWrite } from '../../../support/workflows/on-bus.ts'

const seeds = (count: number, step = 1) => Array.from({ length: count }, (_, index) => 1 + index * step)

it('after each write of generated workflows, unchanged code raises no alarm, and a renamed call is found', async () => {
  const programs = await Promise.all(
    seeds(60).map(async (seed) => ({ seed, ...(await checkAfterEachWrite(seed)) })),
  )
  const renames = programs.flatMap(({ seed, renamed }) => renamed.map((one) => ({ seed, ...one })))
  expect(programs.flatMap(({ seed, unchanged }) => unchanged.flat().map((text) => [seed, text]))).toEqual([])
  expect(renames.filter(({ problems }) => !problems.some((text) => text.startsWith('conflict')))).toEqual([])
  expect(renames.length).toBeGreaterThan(300)
}, 300_000)

it('unchanged and guarded workflows raise no alarm while they are aborted and cancelled', async () => {
  const reports = (
    await Promise.all(seeds(20, 3).map((seed) => checkAfterEachRun(storageKind, seed, 3)))
  ).flat()
  expect(reports.flatMap(({ findings }) => findings)).toEqual([])
  expect(reports.filter(({ jobs }) => jobs > 0).length).toBeGreaterThan(100)
}, 300_000)
