import { writeFile } from 'node:fs/promises'
import { cliPage, cliPageUrl } from './cli-page.ts'

await writeFile(cliPageUrl, await cliPage())
