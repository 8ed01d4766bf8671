import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const site = fileURLToPath(new URL('..', import.meta.url))
export const repository = join(site, '..')
/** The input of VitePress: copied pages and the API reference. */
export const pages = join(site, 'dist/pages')
