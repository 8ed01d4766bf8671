import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { linkModules, linkThirdParty } from '../readmes/link-modules.ts'
import { runCommand } from '../services/run-command.ts'
import { sharedFolder } from '../services/run-folder.ts'
import { spread } from '../spread.ts'

const root = fileURLToPath(new URL('../../..', import.meta.url))

/** The commits whose stored data must open. */
export const releases = {
  first: '2c1a59f5ccfb539a32a2bf8da2495b541cea1eaf',
  second: '5d27c64a403cd293511a1ab2a75c9b532118b755',
  third: 'cc33ec99e16909d8b606c628a2fe6be6005b2532',
  fourth: '63acc5911b5bba6c6d7671bd471795adc71fc927',
  fifth: '399caadaea940e051375b4c470017e637fccc15b',
  sixth: 'c401f62c7ac07cc6507bbf07b65ad5c88961cf76',
  seventh: '3bce1257806f6401e0bd293565a95a916756ef78',
  eighth: 'c4fe66025a9cbb92315a73868941d4eb1a00cbc5',
  ninth: '4bc524fed5c83167663cc2ed9b6414c67b9ea9d6',
  tenth: '60891a78a7e8a34680f6dd64b694d6070bb1da02',
  eleventh: '53b8a56ccd7b00116083dd30e0a8c1a083fce503',
  twelfth: '0d01da1fa9d6b4a775d16303fd368f41634b87db',
  thirteenth: '863a7bdaf56b8c8f7cda72686ebc3f58ca54a7d1',
  fourteenth: '76fd9bb7dab2a14ce6517d65ea9fc9bcfb78f97f',
} as const

/** Release 3.0. The programs of its manual must keep working, and only its instances may run beside current ones. */
export const previousRelease: string = releases.fourteenth

/** The releases from `first` on, with their names. A case runs from only one of those before `previousRelease`. */
export function releasesFrom(
  first: keyof typeof releases,
): { readonly name: string; readonly commit: string }[] {
  const all = Object.entries(releases).map(([name, commit]) => ({ name, commit }))
  spread(all.slice(0, Object.values<string>(releases).indexOf(previousRelease)))
  return all.slice(Object.keys(releases).indexOf(first))
}

/** The packages, examples and documentation of a release, in a folder that tests share and must not change. */
export interface ReleaseCheckout {
  /** Laid out like the repository. `createExampleProject(folder)` runs programs on its packages. */
  readonly folder: string
}

/**
 * Extracts a release from the git history, once per run. Its packages import each other, and take third-party modules
 * from the current package of the same name, or else from `integration-tests`.
 */
export async function checkOutRelease(commit: string): Promise<ReleaseCheckout> {
  return { folder: await sharedFolder(`release-${commit}`, (folder) => extract(commit, folder)) }
}

/** A checkout whose packages can be loaded beside the current ones. Otherwise a release refuses to share a process with another. */
export async function checkOutForThisProcess(commit: string): Promise<ReleaseCheckout> {
  const folder = await sharedFolder(`loadable-${commit}`, async (target) => {
    await extract(commit, target)
    await writeFile(join(target, 'packages/core/src/one-release.ts'), 'export {}\n')
  })
  return { folder }
}

async function extract(commit: string, folder: string): Promise<void> {
  await requireCommit(commit)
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
