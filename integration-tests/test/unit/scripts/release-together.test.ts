import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { readReleasedPackages } from '../../../../scripts/release/packages.ts'
import { followingBumps, sharesInternals } from '../../../../scripts/release/release-together.ts'
import { root } from '../../../support/readmes/pages.ts'

const packages = await readReleasedPackages(root)
const manifests = packages.map(({ manifest }) => manifest)
const together = manifests.filter(sharesInternals).map(({ name }) => name)

test('a package that imports internals admits only one minor version of each other such package', () => {
  const importers = packages.filter(({ folder }) =>
    globSync(join(root, folder, 'src/**/*.{ts,tsx}')).some((file) =>
      /from '@litebus\/[\w-]+\/internal'/.test(readFileSync(file, 'utf8')),
    ),
  )
  expect(['@litebus/core', ...importers.map(({ manifest }) => manifest.name)].sort()).toEqual(
    together.toSorted(),
  )
  const wider = importers.flatMap(({ manifest: { name, dependencies = {} } }) =>
    together
      .filter((other) => (dependencies[other] ?? 'workspace:~') !== 'workspace:~')
      .map((other) => [name, other]),
  )
  expect(wider).toEqual([])
})

test('a minor version of shared internals raises every package that shares them, and no broker transport', () => {
  const bumps = new Map(
    followingBumps(manifests, [
      ['@litebus/processing', 'minor'],
      ['@litebus/saga', 'patch'],
    ]),
  )
  expect(
    ['core', 'saga', 'bus', 'processing', 'transport-amqp'].map((one) => bumps.get(`@litebus/${one}`)),
  ).toEqual(['minor', 'minor', 'minor', undefined, undefined])
})

test.each([
  ['@litebus/core', 'patch'],
  ['@litebus/saga', 'minor'],
  ['@litebus/transport-kafka', 'minor'],
] as const)('%s is released alone as a %s', (name, bump) => {
  expect(followingBumps(manifests, [[name, bump]])).toEqual([])
})
