/*
 * `pnpm lint:package`: checks the tarball of each package with publint and Are the Types Wrong. Needs a build.
 * One process does it, since starting the two tools takes far longer than checking a package.
 */
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core'
import { publint } from 'publint'
import { formatMessage } from 'publint/utils'
import { packArguments, pnpmCommand } from './release/pnpm.ts'
import { runOrExit } from './release/run-or-exit.ts'

async function problemsOf(tarball: Uint8Array<ArrayBuffer>): Promise<readonly string[]> {
  const { messages, pkg } = await publint({
    pack: { tarball: tarball.buffer },
    strict: true,
    level: 'warning',
  })
  const analysis = await checkPackage(createPackageFromTarballData(tarball))
  return [
    ...messages.map((message) => formatMessage(message, pkg) ?? message.code),
    ...(analysis.types === false
      ? ['expected type declarations, found none: run `pnpm build` first']
      : analysis.problems.map((problem) => `wrong types: ${JSON.stringify(problem)}`)),
  ]
}

const folder = await mkdtemp(join(tmpdir(), 'litebus-lint-'))
try {
  await runOrExit(pnpmCommand(packArguments(folder)), { cwd: join(import.meta.dirname, '..'), quiet: true })
  const tarballs = await readdir(folder)
  for (const name of tarballs) {
    for (const problem of await problemsOf(new Uint8Array(await readFile(join(folder, name))))) {
      console.error(`${name}: ${problem}`)
      process.exitCode = 1
    }
  }
  console.log(`checked ${String(tarballs.length)} packages`)
} finally {
  await rm(folder, { recursive: true, force: true })
}
