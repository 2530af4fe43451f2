# 米河 2021：断网 29 小时，翼龙无人机带来五小时网络。怎样写情景，见 testbed/drill/scenario/MANUAL.md。
name: drone-hours
title: 无人机带来的五小时（米河 2021）
about: 暴雨冲断米河镇的全部链路。29 小时里镇上各自指挥，消息、照片和话音都存在本地；翼龙无人机飞抵后有五小时的网络，积压在二十分钟内送清，无人机离开后镇上照常指挥，什么也没有丢。
seed: 2021
pace: 30m           # 情景中的 30 分钟在演练中为 1 秒

sites:
  省指挥中心: {code: 410000}
  米河镇: {under: 省指挥中心}

links:
  翼龙无人机: {between: [米河镇, 省指挥中心], bearer: uav}

groups:
  米河救援: {home: 省指挥中心, with: [米河镇]}

people:
  省值班员: {at: 省指挥中心, group: 米河救援}
  镇指挥员: {at: 米河镇, group: 米河救援}
  镇卫生院: {at: 米河镇, group: 米河救援, by: telephone}

timeline:
  - at: 0h
    say: 镇上全部对外链路中断
    cut: 翼龙无人机
  - at: 10m
    until: 28h
    say: 镇上记下一千五百条消息、十二张照片和二十段话音
    write: {at: 米河镇, group: 米河救援, messages: 1500, writers: 4}
  - at: 10m
    until: 28h
    write: {at: 省指挥中心, group: 米河救援, messages: 500, writers: 2}
  - at: 10m
    until: 28h
    talk: {who: 镇指挥员, bursts: 20, length: 3s}
  - at: 2h
    until: 26h
    photos: {at: 米河镇, group: 米河救援, count: 12, size: 1 MB}
  - at: 29h
    say: 无人机飞抵，带来五小时的网络
    mend: 翼龙无人机
  - at: 29h
    wait: {for: caught up, limit: 4m}
  - at: 29h
    wait: {for: recordings, limit: 4m}
  - at: 33h
    say: 镇上继续上报，直到无人机离开
    write: {at: 米河镇, group: 米河救援, messages: 200, writers: 4}
  - at: 34h
    say: 无人机油料将尽，离开
    cut: 翼龙无人机
  - at: 34h30m
    until: 35h
    write: {at: 米河镇, group: 米河救援, messages: 40}
  - at: 34h30m
    until: 35h
    talk: {who: 镇指挥员, bursts: 1}
  - at: 35h
    out of touch: {at: 省指挥中心, sites: 米河镇}
  - at: 38h
    say: 无人机第二次飞抵
    mend: 翼龙无人机
  - at: 38h
    wait: {for: merged, limit: 2m}
  - at: 38h
    wait: {for: recordings, limit: 2m}

checks:
  access_ms_p95: at most 300
  caught_up_s: at most 1200
  messages: at least 2240
  lost: 0
  doubled: 0
  photos_lost: 0
  bursts_lost: 0
  phones_deaf: 0
