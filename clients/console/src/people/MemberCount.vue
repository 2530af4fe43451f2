<script setup lang="ts">
import { computed, onBeforeUnmount, onMounted, ref } from 'vue'
import { useRecord } from '../record/store'
import type { Num } from '../wire/types'
import { onlineCount } from './count'
import { usePeople } from './store'

/** How many of a group's members are online. If no members are known, the slot's content is shown instead. */
const props = defineProps<{ group: Num; short?: boolean }>()
const people = usePeople()
const record = useRecord()
const members = computed(() => people.membersOf.get(props.group) ?? [])
const box = ref<HTMLElement>()
/** Members are loaded only for visible groups, since a site has hundreds. */
const observer = new IntersectionObserver((entries) => {
  if (entries.some((e) => e.isIntersecting)) {
    observer.disconnect()
    void record.needMembers(props.group, 'numbers')
  }
})
onMounted(() => observer.observe(box.value!))
onBeforeUnmount(() => observer.disconnect())
</script>

<template>
  <span ref="box" :data-testid="`online-${group}`">
    <template v-if="members.length">
      {{ onlineCount(short ? 'people.count_short' : 'people.count', members, people.isOnline) }}
    </template>
    <slot v-else></slot>
  </span>
</template>
