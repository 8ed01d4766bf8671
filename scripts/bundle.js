/*
 * Writes the JavaScript of each package, after `tsc -b` has written its types: ES modules to `dist`, and CommonJS to
 * `dist/cjs`. Both are bundled, because Node takes longer to load a file than to run it. The entry points of a package
 * share their code, and other packages stay external.
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, isAbsolute, join } from 'node:path'
import { rolldown } from 'rolldown'

const root = join(import.meta.dirname, '../packages')

/** @param {string} folder */
async function writeCode(folder) {
  const { exports, bin = {} } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  const entries = [
    ...Object.values(exports).flatMap((conditions) => conditions.default ?? []),
    ...Object.values(bin),
  ].map((file) => file.slice('./dist/'.length, -'.js'.length))
  const build = await rolldown({
    cwd: folder,
    input: Object.fromEntries(entries.map((name) => [name, `./src/${name}.ts`])),
    // The compiler's helper for `using` is the only code that does not come from the package.
    external: (id) => !id.startsWith('.') && !isAbsolute(id) && !id.includes('@oxc-project'),
    platform: 'node',
    transform: { target: 'es2025' },
    // The manifests declare no side effects, which would drop the check of the Node version.
    plugins: [{ name: 'keep-side-effects', transform: () => ({ moduleSideEffects: true }) }],
    onLog: (level, log, report) => report(level === 'warn' ? 'error' : level, log),
  })
  const output = {
    chunkFileNames: 'chunk-[hash].js',
    comments: { jsdoc: false },
    // Stack traces keep their names, also without source maps.
    minify: false,
    minifyInternalExports: false,
  }
  // The source maps refer to `src`, which the packages include.
  await build.write({ ...output, dir: 'dist', sourcemap: true, sourcemapExcludeSources: true })
  await build.write({
    ...output,
    dir: 'dist/cjs',
    format: 'cjs',
    strict: true,
    esModule: true,
    dynamicImportInCjs: false,
  })
  await build.close()
}

/** @param {string} dist @param {string} file */
function copyTypesToCommonJs(dist, file) {
  const target = join(dist, 'cjs', file)
  mkdirSync(dirname(target), { recursive: true })
  writeFileSync(target, readFileSync(join(dist, file), 'utf8').replace(/^\/\/# sourceMappingURL=.*\n?/m, ''))
}

for (const name of readdirSync(root)) {
  const dist = join(root, name, 'dist')
  rmSync(join(dist, 'cjs'), { recursive: true, force: true })
  for (const file of readdirSync(dist, { recursive: true, encoding: 'utf8' })) {
    if (/\.js(?:\.map)?$/.test(file)) rmSync(join(dist, file))
    else if (file.endsWith('.d.ts')) copyTypesToCommonJs(dist, file)
  }
  await writeCode(join(root, name))
  // This makes CommonJS of the scripts and of the types.
  writeFileSync(join(dist, 'cjs/package.json'), '{ "type": "commonjs" }\n')
}
