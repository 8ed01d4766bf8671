/*
 * Builds what `npm install git+…` installs: one package `litebus` with an entry point for each package of the workspace.
 * npm runs this in its own clone, where the packages are not linked to each other: types are not checked here, and
 * imports between packages become imports of `litebus` itself. In JavaScript, so that any Node can run it.
 */
import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

const root = join(import.meta.dirname, '..')
// `onDemand` is how the command line imports transports that it does not depend on.
const specifier = /(?<=\b(?:from|import|import\(|require\(|onDemand\()\s*['"])@litebus\/(?=[\w/-]+['"])/g

/** @param {string} path @param {string} text */
function write(path, text) {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
}

/** @param {string} source @param {string} target */
function copyCode(source, target) {
  for (const file of readdirSync(source, { recursive: true, encoding: 'utf8' })) {
    if (!/\.(?:js|d\.ts)$/.test(file) || file.startsWith('cjs')) continue
    const text = readFileSync(join(source, file), 'utf8')
    write(
      join(target, file),
      text.replaceAll(specifier, 'litebus/').replace(/^\/\/# sourceMappingURL=.*\n?/m, ''),
    )
  }
}

/** Writes a file for each entry point of a package, so that one pattern in `exports` covers all packages. */
function writeEntries(name, exports, target) {
  for (const [path, conditions] of Object.entries(exports)) {
    if (typeof conditions === 'string') continue
    const entry = join(name, path)
    const up = '../'.repeat(entry.split(/[\\/]/).length)
    const code = `${up}packages/${name}/${conditions.default.replace('./dist/', '')}`
    const all = `export * from '${code}'\n`
    write(join(target, 'esm/entries', `${entry}.js`), all)
    write(join(target, 'esm/entries', `${entry}.d.ts`), all)
    write(join(target, 'cjs/entries', `${entry}.js`), `module.exports = require('${code}')\n`)
    write(join(target, 'cjs/entries', `${entry}.d.ts`), all)
  }
}

function build() {
  const run = (...args) => execFileSync(process.execPath, args, { cwd: root, stdio: 'inherit' })
  run('node_modules/typescript/bin/tsc', '-b', '--noCheck')
  run('scripts/bundle.js')
  const target = join(root, 'dist')
  rmSync(target, { recursive: true, force: true })
  for (const name of readdirSync(join(root, 'packages'))) {
    const source = join(root, 'packages', name)
    const { exports } = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8'))
    copyCode(join(source, 'dist'), join(target, 'esm/packages', name))
    copyCode(join(source, 'dist/cjs'), join(target, 'cjs/packages', name))
    writeEntries(name, exports, target)
  }
  // The command reads its version from the manifest of its package, which is now the root's.
  const command = join(target, 'esm/packages/cli/main.js')
  write(command, readFileSync(command, 'utf8').replace('../package.json', '../../../../package.json'))
  write(join(target, 'cjs/package.json'), '{ "type": "commonjs" }\n')
}

// `pnpm install` of the workspace runs `prepare` as well, and needs none of this.
const { npm_lifecycle_event: event, npm_execpath: runner = '' } = process.env
if (event !== 'prepare' || !basename(runner).startsWith('pnpm')) build()
