// Checks built pages against the oldest browsers: npm run compat -- [FOLDER…]
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { lacking } from './features'
import { checkPages } from './pages'

const given = process.argv.slice(2)
for (const folder of given.length ? given : ['dist', '../trustpage/web']) {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((n) => /\.(js|css|html)$/.test(n))
  if (!names.length) throw new Error(`${folder} holds no pages`)
  const found = checkPages(new Map(names.map((name) => [name, readFileSync(join(folder, name), 'utf8')])))
  for (const { file, feature, where } of found) {
    const browsers = lacking(feature).join(', ')
    console.log(`${join(folder, file)}: ${where}: ${feature}${browsers && ` is missing in ${browsers}`}`)
  }
  console.log(`${folder}: ${names.length} files, ${found.length} findings`)
  if (found.length) process.exitCode = 1
}
