import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { tarballName, type Manifest } from './packages.ts'
import { pnpmCommand } from './pnpm.ts'
import { runOrExit } from './run-or-exit.ts'
import { sharesInternals } from './release-together.ts'

/** The packages of a release. */
export interface Train {
  readonly all: readonly Manifest[]
  /** Those whose version is not published yet. */
  readonly unpublished: readonly Manifest[]
  /** The folder with their tarballs. */
  readonly tarballs: string
}

/**
 * Installs the new tarballs beside the lowest published versions that they allow, and runs messages through them. A patch
 * of core is also tried alone, since it reaches projects that keep the earlier versions of the train's other packages.
 */
export async function runTrialInstalls(root: string, train: Train): Promise<void> {
  const registry = `--@litebus:registry=${registryOf(root)}`
  const core = train.unpublished.filter(
    ({ name, version }) => name === '@litebus/core' && /\.[1-9]\d*$/.test(version) && !version.includes('-'),
  )
  const trials = [train.unpublished, core]
    .filter((upgraded) => upgraded.length > 0)
    .map((upgraded) =>
      JSON.stringify([registry, '--prefer-offline=false', ...installArguments(train, upgraded, registry)]),
    )
  const tests = [
    'jest',
    'integration-tests/test/packaging/packages/installs.test.ts',
    '-t',
    '^installed packages',
  ]
  for (const trial of new Set(trials)) {
    console.log(`trial install: ${trial}`)
    // Without CI, a test whose service is missing would pass.
    await runOrExit(pnpmCommand(tests), {
      cwd: root,
      env: { ...process.env, CI: 'true', LITEBUS_TEST_INSTALL: trial },
    })
  }
}

/** The registry that pnpm publishes to. */
function registryOf(root: string): string {
  const setting = (name: string): string =>
    execFileSync(...pnpmCommand(['config', 'get', name]), { cwd: root, encoding: 'utf8' }).trim()
  return URL.parse(setting('@litebus:registry'))?.href ?? setting('registry')
}

function installArguments(
  { all, unpublished, tarballs }: Train,
  upgraded: readonly Manifest[],
  registry: string,
): readonly string[] {
  return all.map((manifest) => {
    const { name, version } = manifest
    const tarball = join(tarballs, tarballName(manifest))
    if (upgraded.includes(manifest)) return tarball
    // A `workspace:` range is published as a range that starts at the current version.
    const isRequired = upgraded.some(({ dependencies = {} }) => name in dependencies)
    const line = version.split('.', sharesInternals(manifest) ? 2 : 1).join('.')
    const lowest = isRequired ? undefined : lowestPublished(`${name}@${line}.x`, registry, tarballs)
    return lowest === undefined && unpublished.includes(manifest) ? tarball : `${name}@${lowest ?? version}`
  })
}

function lowestPublished(range: string, registry: string, cwd: string): string | undefined {
  const { status, stdout, stderr } = spawnSync('npm', ['view', range, 'version', '--json', registry], {
    cwd,
    encoding: 'utf8',
  })
  if (status !== 0 && stdout.includes('E404')) return undefined
  if (status !== 0) throw new Error(`expected the published versions of ${range}, found an error: ${stderr}`)
  const versions = [JSON.parse(stdout) as string | string[]].flat()
  return versions.sort((one, other) => one.localeCompare(other, 'en', { numeric: true }))[0]
}
