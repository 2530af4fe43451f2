<script setup lang="ts">
import { computed, onMounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import SitePicker from '../sites/SitePicker.vue'
import { useSites } from '../sites/store'
import { toast } from '../ui/toast'
import type { VideoSource } from '../wire/types'
import type { Branch, By, Names } from './source'
import { divisions, readDivisions } from './places'
import { arrangements, find, tree, wayTo, within } from './source'
import SourceBranch from './SourceBranch.vue'
import SourceLine from './SourceLine.vue'
import StreamKeysDialog from './StreamKeysDialog.vue'
import { useVideo } from './store'
import { useWalls } from './walls'

const video = useVideo()
const walls = useWalls()
const record = useRecord()
const session = useSession()
const sites = useSites()
const { t } = useI18n()
const by = ref<By>('place')
const text = ref('')
const onlineOnly = ref(false)
const showsKeys = ref(false)

onMounted(() => { readDivisions().catch(() => undefined) }) // without them the tree shows the names of sites
/** The table of divisions has no townships, so the name of a site with the same code is used for them. */
const siteNamesByCode = computed(() => new Map([...sites.list.map((s) => [s.code, s.name] as const), [session.site?.code, session.site?.name] as const]))
const place = (code: string): string | undefined => divisions.value.get(code) ?? siteNamesByCode.value.get(code)
const names = computed<Names>(() => ({
  site: sites.nameOf, codeOf: (n) => sites.list.find((s) => s.site === n)?.code, place, unknown: (code) => t('video.unknown_place', { code }),
  kind: (k) => t(`video.kind.${k}`), unplaced: t('video.unplaced'), direct: t('video.direct'),
}))
const list = computed(() => [...video.sources.values()].filter((s) => s.online || !onlineOnly.value))
const branches = computed(() => tree(list.value, by.value, names.value))
/** Further words by which a source is found. wayTo gives the names of the divisions that contain it. */
const searchText = (s: VideoSource): string => [
  t(`video.kind.${s.kind}`), s.place ? wayTo(s.place, place).join('') : '', s.site ? sites.nameOf(s.site) : '', record.nameOf(s.unit),
  ...(s.groups ?? []).map(record.nameOf),
].join(' ')
const found = computed(() => (text.value.trim() ? find(list.value, text.value, searchText) : undefined))

/** Adds a branch's sources to the patrol, in which the wall shows sets of sources (rounds) in turn. */
function addPatrolRound(b: Branch): void {
  const sources = within(b).map((s) => s.id)
  walls.patrol.rounds.push({ name: b.name, sources })
  toast(t('video.round_added', { name: b.name, n: sources.length }))
}
</script>

<template>
  <aside class="panel tree" data-testid="source-tree">
    <header class="row">
      <h2 class="grow">{{ $t('video.sources') }}</h2>
      <small class="dim">{{ $t('video.online_n', { n: video.online, all: video.sources.size }) }}</small>
    </header>
    <input v-model="text" type="search" :placeholder="$t('video.find')" data-testid="source-find" />
    <div class="by" role="radiogroup">
      <button
        v-for="a in arrangements" :key="a" class="small" role="radio" :aria-checked="by === a" :class="{ on: by === a }" :data-testid="`by-${a}`"
        @click="by = a"
      >
        {{ $t(`video.by.${a}`) }}
      </button>
    </div>
    <label class="inline"><input v-model="onlineOnly" type="checkbox" />{{ $t('video.only_online') }}</label>
    <details v-if="sites.members.size > 1" data-testid="source-sites">
      <summary>{{ $t('video.ask.title') }}</summary>
      <SitePicker v-model="video.asked" class="scroll" :label="$t('video.ask.hint')" />
    </details>
    <p v-if="video.failed" class="bad">{{ $t('video.failed') }}</p>
    <ul class="scroll grow">
      <template v-if="found">
        <SourceLine v-for="s in found" :key="s.id" :source="s" @pick="walls.add(s.id)" />
        <li v-if="!found.length" class="empty">{{ $t('video.nothing_found') }}</li>
      </template>
      <template v-else>
        <SourceBranch
          v-for="b in branches" :key="by + b.key" :branch="b" :open="branches.length < 4 || b.all <= 12" @round="addPatrolRound" @pick="walls.add($event.id)"
        />
        <li v-if="video.loaded && !video.sources.size" class="empty">{{ $t('video.none') }}</li>
      </template>
    </ul>
    <button v-if="session.has('talk_anywhere')" class="small" data-testid="stream-keys" @click="showsKeys = true">
      {{ $t('video.stream.title') }}
    </button>
    <StreamKeysDialog v-if="showsKeys" @close="showsKeys = false" />
  </aside>
</template>

<style scoped>
.tree { display: flex; flex-direction: column; gap: .45rem; min-height: 0; padding: .6rem; } ul { list-style: none; margin: 0; padding: 0; }
details .field { max-height: 40vh; }
.by { display: grid; grid-template-columns: repeat(3, 1fr); gap: .25rem; }
</style>
