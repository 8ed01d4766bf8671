import { readFile, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createInstalledProject, userEnvironment } from '../packaging/installed-project.ts'
import { readPage, root } from '../readmes/pages.ts'
import { readExamples } from '../readmes/read-examples.ts'
import { runCommand } from '../services/run-command.ts'
import { programs } from './programs.ts'

const page = 'docs/guides/nestjs.md'

/** The first code block of a language in the guide. */
export function blockOfGuide(language: string): string {
  return readPage(page).split(`\`\`\`${language}\n`)[1]?.split('```')[0] ?? ''
}

/** A project of the Nest CLI with the code of the guide, built into `dist/typeorm` and `dist/prisma`. */
export interface GuideProject {
  readonly folder: string
  /** Runs a shell command in the project. */
  run(command: string, env?: NodeJS.ProcessEnv): Promise<string>
}

/** The development tools of a new project that its build and its tests need. The CLI is in the folder above. */
const neededTools = /^(?:@nestjs\/testing|@types\/(?:node|jest)|jest|ts-jest|typescript|vite|vitest)$/

/** Follows the guide in a folder that has the tarballs in `vendor`. */
export async function createGuideProject(work: string, version: '11' | '12'): Promise<GuideProject> {
  const { folder: parent } = await createInstalledProject(join(work, version), [`@nestjs/cli@${version}`])
  const folder = join(parent, 'shop')
  const shell =
    (cwd: string): GuideProject['run'] =>
    (command, env) =>
      runCommand('bash', ['-ec', command], { cwd, env: { ...userEnvironment, ...env }, timeoutMs: 900_000 })
  const run = shell(folder)
  const adapt = (text: string): string =>
    version === '12' ? text : text.replaceAll('@12', '@11').replaceAll(".js'", "'").replace('"esm"', '"cjs"')

  const flags = version === '12' ? '--no-observe --skip-skills' : ''
  await shell(parent)(`node_modules/.bin/nest new shop --skip-install --skip-git -p npm ${flags}`)
  await dropUnusedTools(join(folder, 'package.json'))
  await symlink(join(work, 'vendor'), join(folder, 'vendor'))
  const packages = readPage(page).match(/(?<=^npm install ).*/gm) ?? []
  await run(`npm install --no-audit --no-fund --ignore-scripts --prefer-offline ${adapt(packages.join(' '))}`)

  await run('rm src/*; mkdir prisma src/typeorm src/prisma')
  await writeFile(join(folder, 'prisma/schema.prisma'), adapt(blockOfGuide('prisma')))
  // These settings keep Prisma from downloading an engine that it does not use here, and from checking for updates.
  await run('node_modules/.bin/prisma generate; mv src/generated src/prisma', {
    PRISMA_SCHEMA_ENGINE_BINARY: process.execPath,
    CHECKPOINT_DISABLE: '1',
  })
  const examples = await readExamples(join(root, page), '.')
  for (const { name, code } of [...examples, ...programs])
    for (const orm of ['typeorm', 'prisma'])
      await writeFile(join(folder, 'src', orm, `${name}.ts`), adapt(code))
  await run('mv src/prisma/database{.prisma,}.ts; rm src/typeorm/database.prisma.ts; npm run build')
  return { folder, run }
}

async function dropUnusedTools(file: string): Promise<void> {
  const manifest = JSON.parse(await readFile(file, 'utf8')) as { devDependencies: object }
  const tools = Object.entries(manifest.devDependencies).filter(([name]) => neededTools.test(name))
  await writeFile(file, JSON.stringify({ ...manifest, devDependencies: Object.fromEntries(tools) }))
}
