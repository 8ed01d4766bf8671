/* Installs further versions of MySQL from conda-forge, and of MariaDB from Debian, into the cache of the user. */
import { existsSync, globSync } from 'node:fs'
import { mkdir, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { cacheFolder } from '../cache-folder.ts'
import { runCommand } from '../run-command.ts'

const timeoutMs = 600_000

/** Returns the prefix of the installation. */
export async function installMysql(version: string): Promise<string> {
  const prefix = join(cacheFolder(), `mysql-server-${version}`)
  // micromamba writes this record after it has linked the package.
  if (globSync(`conda-meta/mysql-server-${version}-*.json`, { cwd: prefix }).length > 0) return prefix
  await rm(prefix, { recursive: true, force: true })
  const channel = ['--override-channels', '--channel', 'conda-forge']
  await runCommand(
    'micromamba',
    ['create', '--yes', '--quiet', '--prefix', prefix, ...channel, `mysql-server=${version}`],
    { timeoutMs },
  )
  return prefix
}

/**
 * Unpacks the server of a Debian release with its libraries, and returns the prefix. Its programs need a newer C library
 * than the system may have, so each is replaced by a script that starts it with the loader of that release.
 */
export async function installMariadb(suite: string): Promise<string> {
  const root = join(cacheFolder(), `mariadb-server-${suite}`)
  const prefix = join(root, 'usr')
  if (existsSync(join(root, 'complete'))) return prefix
  await rm(root, { recursive: true, force: true })
  await mkdir(root, { recursive: true })
  const packages = '--include=mariadb-server-core,mariadb-client-core'
  // Without root, the other modes fail or leave the files to another user id. Newer versions refuse this mode to root.
  const mode = process.getuid?.() === 0 ? [] : ['--mode=chrootless']
  await runCommand('mmdebstrap', ['--quiet', ...mode, '--variant=extract', packages, suite, root], {
    timeoutMs,
  })
  // Up to Debian 12, the libraries are divided between /lib and /usr/lib.
  const libraries = globSync(join(root, '{,usr/}lib/*-linux-gnu'))
  const [loader] = libraries.flatMap((folder) => globSync(join(folder, 'ld-linux*.so.*')))
  if (loader === undefined) throw new Error(`expected the loader of the C library in ${root}, found none`)
  for (const program of ['sbin/mariadbd', 'bin/my_print_defaults', 'bin/resolveip'].map((path) =>
    join(prefix, path),
  )) {
    await rename(program, `${program}.real`)
    const script = `#!/bin/sh\nexec '${loader}' --library-path '${libraries.join(':')}' '${program}.real' "$@"\n`
    await writeFile(program, script, { mode: 0o755 })
  }
  await writeFile(join(root, 'complete'), '')
  return prefix
}
