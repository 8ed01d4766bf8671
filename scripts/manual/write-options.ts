import { writeFile } from 'node:fs/promises'
import { optionsPage, optionsPageUrl } from './options-page.ts'

await writeFile(optionsPageUrl, optionsPage())
