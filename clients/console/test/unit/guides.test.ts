import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { guideFor, sections } from '../../src/health/guides'

test('a crisis leads to its section of the guide', () => {
  const guide = readFileSync('help/administrator.html', 'utf8')
  const problems = readFileSync('../../cmd/guantong/manual/reference/problems.md', 'utf8')
  for (const [section, kinds] of Object.entries(sections)) {
    expect(guide).toContain(`id="${section}"`)
    for (const kind of kinds) expect(problems).toContain(`| \`${kind}\``)
  }
  expect(guideFor('no_quorum')).toBe('/help/administrator.html#quorum')
  expect(guideFor('backup_local')).toBeUndefined()
})
