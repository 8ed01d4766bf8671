import { mkdtemp, readdir, readFile, realpath, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { linkModules, linkThirdParty } from '../readmes/link-modules.ts'
import { runCommand } from '../services/run-command.ts'

const root = fileURLToPath(new URL('../../..', import.meta.url))

/** The commits whose API and stored data must keep working. */
export const releases = {
  first: '2c1a59f5ccfb539a32a2bf8da2495b541cea1eaf',
  second: '5d27c64a403cd293511a1ab2a75c9b532118b755',
  third: 'cc33ec99e16909d8b606c628a2fe6be6005b2532',
  fourth: '63acc5911b5bba6c6d7671bd471795adc71fc927',
  fifth: '399caadaea940e051375b4c470017e637fccc15b',
  sixth: 'c401f62c7ac07cc6507bbf07b65ad5c88961cf76',
} as const

/** The packages, examples and documentation of a release, in a temporary folder. */
export interface ReleaseCheckout extends AsyncDisposable {
  /** Laid out like the repository. `createExampleProject(folder)` runs programs on its packages. */
  readonly folder: string
}

/**
 * Extracts a release from the git history. Its packages import each other, and take third-party modules from the
 * current package of the same name, or else from `integration-tests`.
 */
export async function checkOutRelease(commit: string): Promise<ReleaseCheckout> {
  await requireCommit(commit)
  const folder = await realpath(await mkdtemp(join(tmpdir(), 'litebus-release-')))
  const remove = (): Promise<void> => rm(folder, { recursive: true, force: true })
  try {
    const archive = join(folder, 'release.tar')
    const paths = ['packages', 'examples', 'docs', 'README.md']
    await runCommand('git', ['archive', `--output=${archive}`, commit, ...paths], { cwd: root })
    await runCommand('tar', ['-xf', archive], { cwd: folder })
    await markVersions(folder)
    await linkModules(folder, folder)
    for (const name of await readdir(join(folder, 'packages'))) {
      const modules = join('packages', name, 'node_modules')
      await linkThirdParty(join(root, modules), join(folder, modules))
    }
  } catch (error) {
    await remove()
    throw error
  }
  return { folder, [Symbol.asyncDispose]: remove }
}

async function requireCommit(commit: string): Promise<void> {
  try {
    await runCommand('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root })
  } catch (cause) {
    throw new Error(
      `expected commit ${commit} in the git history, found none: in a shallow clone, run \`git fetch --unshallow\``,
      { cause },
    )
  }
}

/** TypeScript treats two packages with the same name and version as one, and would compare an API with itself. */
async function markVersions(folder: string): Promise<void> {
  for (const name of await readdir(join(folder, 'packages'))) {
    const file = join(folder, 'packages', name, 'package.json')
    const manifest = JSON.parse(await readFile(file, 'utf8')) as { readonly version: string }
    await writeFile(file, JSON.stringify({ ...manifest, version: `${manifest.version}-released` }))
  }
}
