/*
 * `pnpm release:publish [stable|canary]`: packs each package whose version the registry does not have, checks the train,
 * and publishes the tarballs that were checked.
 */
import { existsSync, rmSync } from 'node:fs'
import { mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readChannel, type Channel } from './channels.ts'
import { pendingChangesets, refuse, unfrozenMigrations, unreleasedChanges } from './guards.ts'
import { linkTarballs } from './link-tarballs.ts'
import { readReleasedPackages, tarballName, type ReleasedPackage } from './packages.ts'
import { runOrExit } from './run-or-exit.ts'
import { runTrialInstalls } from './trial-installs.ts'

const root = process.cwd()

/** Ends the command when a version does not belong to the channel: a canary as `latest` would reach everybody. */
function expectVersions(channel: Channel, packages: readonly ReleasedPackage[]): void {
  const canaries = packages.filter(({ manifest }) => manifest.version.includes('-canary'))
  const unprepared = packages.filter(({ manifest }) => manifest.version === '0.0.0')
  const wrong = channel === 'stable' ? [...canaries, ...unprepared] : canaries.length > 0 ? [] : packages
  if (wrong.length === 0) return
  const found = wrong.map(({ manifest }) => `${manifest.name} ${manifest.version}`).join(', ')
  console.error(
    `expected versions of the ${channel} channel, found ${found}: run \`npx pnpm@12 release:prepare ${channel}\` first`,
  )
  process.exit(1)
}

/** Changesets takes the npm tag of packed tarballs only from its plan. */
async function tagAsCanary(planFile: string): Promise<void> {
  const { plan, ...rest } = JSON.parse(await readFile(planFile, 'utf8')) as { plan: object[][] }
  const tagged = plan.map((releases) => releases.map((release) => ({ ...release, tag: 'canary' })))
  await writeFile(planFile, JSON.stringify({ ...rest, plan: tagged }))
}

const channel = readChannel(process.argv.slice(2))
const packages = await readReleasedPackages(root)
expectVersions(channel, packages)
refuse(pendingChangesets(root))
refuse(await unfrozenMigrations())
await runOrExit([process.execPath, ['--run', 'build']], { cwd: root })

const packed = await mkdtemp(join(tmpdir(), 'litebus-train-'))
process.on('exit', () => {
  rmSync(packed, { recursive: true })
})
await runOrExit(['changeset', ['pack', '--out-dir', packed]], { cwd: root })
const tarballs = join(packed, 'packages')
const all = packages.map(({ manifest }) => manifest)
const unpublished = all.filter((manifest) => existsSync(join(tarballs, tarballName(manifest))))
if (unpublished.length === 0) process.exit()
const published = packages.filter(({ manifest }) => !unpublished.includes(manifest))
refuse(unreleasedChanges(root, published))
await linkTarballs(root, tarballs)
await runTrialInstalls(root, { all, unpublished, tarballs })

if (channel === 'canary') await tagAsCanary(join(packed, 'publish-plan.json'))
const flags = channel === 'canary' ? ['--no-git-tag'] : []
await runOrExit(['changeset', ['publish', '--from-pack-dir', packed, ...flags]], { cwd: root })
