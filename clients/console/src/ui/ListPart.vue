<script setup lang="ts" generic="T">
import { onMounted, ref } from 'vue'

/** Some rows of a long list. Each part checks whether it is drawn, so that no change redraws the others. */
const props = defineProps<{
  rows: readonly T[]
  /** Gives a row's key. */
  by: (row: T) => string | number
  tag: string
  /** This part's index in the list. */
  part: number
  /** Whether a part is drawn. */
  drawn: (part: number) => boolean
  /** The style of the placeholder for a part that isn't drawn. */
  room: (part: number, rows: number) => string
  /** Hands the part's element to the list, which observes its visibility. */
  watch: (box: HTMLElement) => void
}>()
const box = ref<HTMLElement>()
onMounted(() => props.watch(box.value!))
</script>

<template>
  <component :is="tag" ref="box" :data-part="part" :style="drawn(part) ? undefined : room(part, rows.length)">
    <template v-if="drawn(part)"><template v-for="row in rows" :key="by(row)"><slot :row="row"></slot></template></template>
  </component>
</template>
