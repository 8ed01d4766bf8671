import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { workingFiles } from '../../scripts/release/git.ts'
import { pages, repository } from './folders.ts'

const codeOrLink = /^```[\s\S]*?^```|\]\((?![a-z]+:|#)([^)\s#]+)(#[^)\s]*)?\)/gm

/** The last line of a page of the manual. The site has a button for it. */
const nextPage = /\nNext: \[.+\)\n$/

/** The path on the site of a file of the repository. */
function sitePath(file: string): string {
  const path = file.startsWith('docs/') ? file.slice('docs/'.length) : `repository/${file}`
  // Web hosts do not serve hidden files.
  return `/${path}`.replace(/\/README\.md$/, '/index.md').replaceAll('/.', '/')
}

/**
 * Copies the manual and everything that it links to, so that the site needs no address of the repository. Markdown
 * becomes a page, a folder its README or a list of its files, and a source file plain text. Files that git ignores are
 * never published.
 */
export function copyPages(): void {
  const files = workingFiles(repository)
  const queued = new Set(['docs/README.md'])

  function publish(target: string, from: string): string {
    if (!files.includes(target)) return publishFolder(target, from)
    if (target.endsWith('.md')) {
      queued.add(target)
      return sitePath(target)
    }
    const path = /\.(?:png|svg)$/.test(target) ? sitePath(target) : `${sitePath(target)}.txt`
    write(`public${path}`, readFileSync(join(repository, target)))
    return path
  }

  function publishFolder(folder: string, from: string): string {
    const readme = posix.join(folder, 'README.md')
    if (files.includes(readme)) return publish(readme, from)
    const items = files
      .filter((file) => file.startsWith(posix.join(folder, '/')))
      .map((file) => `- [\`${posix.relative(folder, file)}\`](${publish(file, from)})\n`)
    if (items.length === 0)
      throw new Error(
        `expected a file or folder of the repository, found a link to ${folder}: correct it in ${from}`,
      )
    write(sitePath(readme), Buffer.from(`# ${folder}\n\n${items.join('')}`))
    return sitePath(readme)
  }

  for (const page of queued) {
    const text = readFileSync(join(repository, page), 'utf8')
      .replace(nextPage, '')
      .replaceAll(codeOrLink, (code, link: string | undefined, anchor: string | undefined) =>
        link === undefined ? code : `](${publish(posix.join(page, '..', link), page)}${anchor ?? ''})`,
      )
    write(sitePath(page), Buffer.from(text))
  }
}

/** Leaves an unchanged file alone, so that the development server reloads only what was edited. */
function write(path: string, content: Buffer): void {
  const file = join(pages, path)
  if (existsSync(file) && readFileSync(file).equals(content)) return
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, content)
}
