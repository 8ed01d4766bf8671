import { existsSync, globSync, readFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'

export const root = fileURLToPath(new URL('../../..', import.meta.url))

/** Every page of the documentation, relative to the root. */
export const pages: readonly string[] = [
  ...globSync(
    [
      '*.md',
      'docs/**/*.md',
      'integration-tests/*.md',
      'packages/*/README.md',
      'examples/*/*.md',
      'packages/*/prometheus/*.md',
    ],
    {
      cwd: root,
    },
  ),
].sort()

export const readPage = (page: string): string => readFileSync(resolve(root, page), 'utf8')

const withoutCode = (text: string): string => text.replaceAll(/^```[\s\S]*?^```/gm, '')

/** The relative links of a page, each with the absolute path of its target. */
export function linksOf(
  page: string,
  text: string = readPage(page),
): { link: string; file: string; anchor: string | undefined }[] {
  return [...withoutCode(text).matchAll(/\]\((?![a-z]+:)([^)\s]+)\)/g)].map(([, link = '']) => {
    const [path = '', anchor] = link.split('#')
    return { link, anchor, file: path === '' ? join(root, page) : join(root, dirname(page), path) }
  })
}

/** The links of a page whose file or heading does not exist. */
export function brokenLinks(page: string, text?: string): string[] {
  return linksOf(page, text)
    .filter(
      ({ file, anchor }) => !existsSync(file) || (anchor !== undefined && !anchorsOf(file).includes(anchor)),
    )
    .map(({ link }) => link)
}

/** The anchors that GitHub gives the headings of a page, or of a folder's README. */
function anchorsOf(file: string): string[] {
  const text = withoutCode(readPage(file.endsWith('.md') ? file : join(file, 'README.md')))
  return [...text.matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}_ -]/gu, '')
      .replaceAll(' ', '-'),
  )
}
