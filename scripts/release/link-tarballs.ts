import { existsSync, globSync } from 'node:fs'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, posix } from 'node:path'
import { git, repositoryUrl } from './git.ts'
import { readReleasedPackages, tarballName } from './packages.ts'
import { runOrExit } from './run-or-exit.ts'

/**
 * Points the relative links of a page at `base`, the address of the repository's files. Without one, a link that leaves
 * its package becomes text that names the file.
 */
export function rewriteLinks(text: string, page: string, base: string | undefined): string {
  const home = page.split('/', 2).join('/')
  const codeOrLink = /^```[\s\S]*?^```|\[([^\]]*)\]\((?![a-z]+:|#)([^)\s]+)\)/gm
  return text.replaceAll(codeOrLink, (whole, label: string, link: string | undefined) => {
    if (link === undefined) return whole
    const path = posix.join(posix.dirname(page), link)
    if (base !== undefined) return `[${label}](${base}/${path})`
    return path.startsWith(`${home}/`) ? whole : `${label} (\`${path}\` in the repository)`
  })
}

/**
 * Repacks the tarballs in a folder with links to this commit of the repository. The working tree is not changed.
 * `change` gets the folders of the unpacked packages before they are packed again.
 */
export async function linkTarballs(
  root: string,
  tarballs: string,
  change?: (folders: readonly string[]) => Promise<void>,
): Promise<void> {
  const url = repositoryUrl(root)
  const base = url === undefined ? undefined : `${url}/blob/${git(root, 'rev-parse', 'HEAD')}`
  if (url === undefined)
    console.warn('the packages have no links to the manual: that takes a git remote `origin` with a URL')
  const work = await mkdtemp(join(tmpdir(), 'litebus-links-'))
  const unpacked: string[] = []
  for (const { folder, manifest } of await readReleasedPackages(root)) {
    const tarball = join(tarballs, tarballName(manifest))
    if (!existsSync(tarball)) continue
    const cwd = join(work, folder)
    unpacked.push(cwd)
    await mkdir(cwd, { recursive: true })
    await runOrExit(['tar', ['-xf', tarball, '--strip-components=1']], { cwd })
    for (const page of globSync('**/*.md', { cwd }))
      await edit(join(cwd, page), (text) => rewriteLinks(text, `${folder}/${page}`, base))
    if (url === undefined) continue
    // Trusted publishing and provenance compare this with the repository of the workflow.
    const repository = { type: 'git', url: `git+${url}.git`, directory: folder }
    await edit(join(cwd, 'package.json'), (text) =>
      JSON.stringify(
        { ...(JSON.parse(text) as object), repository, homepage: `${url}#readme` },
        undefined,
        2,
      ),
    )
  }
  await change?.(unpacked)
  await runOrExit(['npm', ['pack', '--loglevel=error', '--pack-destination', tarballs, ...unpacked]], {
    cwd: work,
    quiet: true,
  })
  await rm(work, { recursive: true })
}

async function edit(file: string, change: (text: string) => string): Promise<void> {
  await writeFile(file, change(await readFile(file, 'utf8')))
}
