<script setup lang="ts">
import { useAnnotations } from '../../annotations/store'
import { useDuty } from '../../duty/store'
import { showHealth } from '../../health/address'
import { siteOf } from '../../record/find'
import { useSession } from '../../session/store'
import { useSites } from '../../sites/store'
import LongList from '../../ui/LongList.vue'
import Picture from '../../video/Picture.vue'
import { useWalls } from '../../video/walls'
import type { Marker } from '../marker'
import MarkerSign from '../MarkerSign.vue'
import PlaceWords from '../PlaceWords.vue'
import { useTools } from './store'

/** The things at one place. A single camera shows its picture here. */
defineProps<{ markers: Marker[] }>()
const [tools, annotations, session] = [useTools(), useAnnotations(), useSession()]
const keyOf = (m: Marker) => m.id.slice(1)
const pinOf = (m: Marker) => annotations.pins.get(`${m.kind}:${keyOf(m)}`)

function open(m: Marker): void {
  if (m.kind === 'incident') useDuty().shown = keyOf(m)
  else if (m.kind === 'camera') useWalls().open(keyOf(m))
  else if (m.kind === 'site' && !useSites().dutyRooms.some((r) => siteOf(r.number) === Number(keyOf(m)))) showHealth('sites')
  else tools.open([m])
}
</script>

<template>
  <div class="row">
    <PlaceWords class="grow dim" :at="markers[0].at" />
    <button v-if="session.has('patch')" class="small" @click="tools.findNearest(markers[0].at)">
      {{ $t('map.nearest.find') }}
    </button>
  </div>
  <div v-if="markers.length === 1 && markers[0].kind === 'camera'" class="film">
    <Picture :source="keyOf(markers[0])" />
  </div>
  <div class="scroll">
    <LongList v-slot="{ row: m }" :rows="markers" :by="(m) => m.id" :height="32">
      <div class="row">
        <MarkerSign :icon="m.icon" :colour="m.colour" :square="m.kind !== 'person'" :hollow="m.hollow" :age="m.age" />
        <b class="grow ellipsis">{{ m.name }}</b>
        <button v-if="pinOf(m) && annotations.writes" class="plain small" @click="tools.edit(pinOf(m)!)">
          {{ $t('ui.edit') }}
        </button>
        <button class="small" @click="open(m)">{{ $t('ui.show') }}</button>
      </div>
    </LongList>
  </div>
</template>

<style scoped>.film { flex: none; height: 13rem; } .scroll .row { padding: .1rem 0; }</style>
