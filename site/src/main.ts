/* `pnpm docs:build` and `pnpm docs:serve`. */
import { rmSync, watch } from 'node:fs'
import { join } from 'node:path'
import { build, createServer } from 'vitepress'
import { writeApiReference } from './api-reference.ts'
import { copyPages } from './copy-pages.ts'
import { pages, repository, site } from './folders.ts'

rmSync(pages, { recursive: true, force: true })
copyPages()
await writeApiReference()

if (process.argv[2] === 'build') await build(site)
else {
  const server = await createServer(site, { host: '127.0.0.1', port: Number(process.env.PORT ?? 5173) })
  await server.listen()
  server.printUrls()
  watch(join(repository, 'docs'), { recursive: true }, () => {
    try {
      copyPages()
    } catch (error) {
      console.error(String(error))
    }
  })
}
