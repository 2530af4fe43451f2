<script setup lang="ts">
import { computed, shallowRef } from 'vue'
import { usePartners } from '../partners/store'
import { keepReading } from '../plans/reading'
import { levelName } from '../plans/words'
import { now } from '../ui/time'
import { minute, word } from '../warnings/words'
import { all } from '../wire/http'
import type { BulletinInfo } from '../wire/types'

/** The own warnings and response levels of the sites directly below. They warn nobody here. */
const ENDED_STAYS_MS = 12 * 3600e3
const partners = usePartners()
const list = shallowRef<BulletinInfo[]>([])
keepReading(async () => { list.value = await all<BulletinInfo>('/bulletins') })
const rowsOf = (b: BulletinInfo) => [
  ...(b.in_force.items ?? []).map((x) => ({ ...x, over: false })),
  ...(b.ended ?? []).filter((x) => now.value - x.ends! < ENDED_STAYS_MS).map((x) => ({ ...x, over: true })),
]
const sites = computed(() => list.value.map((b) => ({ ...b, rows: rowsOf(b) })).filter((b) => b.rows.length))
</script>

<template>
  <section v-if="sites.length" data-testid="bulletins">
    <h3 class="dim">{{ $t('bulletins.title') }}</h3>
    <small v-if="partners.list.length" class="warn">{{ $t('bulletins.not_for_partners') }}</small>
    <div v-for="b in sites" :key="b.site">
      <b>{{ b.name }}</b> <small v-if="b.link_down" class="bad">{{ $t('bulletins.link_down') }}</small>
      <p v-for="(x, i) in b.rows" :key="i" :class="x.over ? 'dim' : `tint-${x.colour}`">
        {{ x.name }} {{ x.level ? $t('plans.response', { level: levelName(x.level) }) : word('colour', x.colour) }}
        {{ x.place }} <b v-if="x.over">{{ $t('bulletins.ended') }}</b>
        <small class="dim">
          {{ $t(x.ends ? 'bulletins.span' : 'bulletins.since', { from: minute(x.since), to: minute(x.ends ?? 0) }) }}
        </small>
      </p>
      <p v-if="b.in_force.more">{{ $t('bulletins.more', { n: b.in_force.more }) }}</p>
    </div>
  </section>
</template>

<style scoped>
p { margin: .25rem 0; padding-left: .5rem; border-left: .35rem solid var(--tint, var(--line)); }
p small { display: block; }
</style>
