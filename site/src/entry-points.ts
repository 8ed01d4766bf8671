import { globSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { repository } from './folders.ts'

interface Manifest {
  readonly name: string
  readonly exports: Record<string, string | { readonly '@litebus/source': string }>
}

/** The public modules of all packages: the name to import, and the source file. */
export const entryPoints = globSync(join(repository, 'packages/*/package.json'))
  .sort()
  .flatMap((manifest) => {
    const { name, exports } = JSON.parse(readFileSync(manifest, 'utf8')) as Manifest
    return Object.entries(exports).flatMap(([path, target]) =>
      typeof target === 'string' || path === './internal'
        ? []
        : { name: posix.join(name, path), file: join(manifest, '..', target['@litebus/source']) },
    )
  })
