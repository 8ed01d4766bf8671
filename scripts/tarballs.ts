/* `pnpm tarballs [folder]`: all packages, for installs without a registry. */
import { mkdir, readdir, rm } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { bundlePackages } from './release/bundle-packages.ts'
import { linkTarballs } from './release/link-tarballs.ts'
import { packArguments, pnpmCommand } from './release/pnpm.ts'
import { runOrExit } from './release/run-or-exit.ts'

const root = join(import.meta.dirname, '..')
const folder = resolve(process.argv[2] ?? join(root, 'dist/tarballs'))
await mkdir(folder, { recursive: true })
const tarballs = async (): Promise<readonly string[]> =>
  (await readdir(folder)).filter((name) => /^litebus-.*\.tgz$/.test(name))
// Two versions of a package beside each other would both be installed.
for (const name of await tarballs()) await rm(join(folder, name))
await runOrExit(pnpmCommand(packArguments(folder)), { cwd: root, quiet: true })
await linkTarballs(root, folder, bundlePackages)
console.log(`${String((await tarballs()).length)} packages: npm install ${join(folder, '*.tgz')}`)
console.log('Add the clients that you use, such as pg and amqplib, and @types/pg for TypeScript.')
