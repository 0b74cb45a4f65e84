#!/usr/bin/env python3
"""Takes pictures of the console with the sample cluster of shop.py. The documents use those that are named console*.png.

usage: screenshots.py BUILD_DIR FOLDER
"""
from browser import Browser, console
from shop import *


def take(page, folder):
    def shot(name, text, selector="main"):
        page.shows(text, selector)
        page.screenshot(folder / f"{name}.png")

    page.shows("Recent changes")
    shot("console-overview", "CrashLoopBackOff")
    page.type("/checkout")
    shot("search", "found", ".results")
    page.press("Escape")
    page.go("#/object/deployments.apps/shop/checkout")
    page.shows("Related objects")
    shot("console", "Next step")
    page.press("e")
    page.select_in_editor("256Mi")
    page.type("512Mi")
    shot("editor", "memory", ".help")
    page.click("Review changes")
    shot("console-review", "512Mi", "dialog")
    page.click("Save", "dialog button")
    page.click("Timeline")
    shot("timeline", "512Mi", ".timeline")
    page.run("document.querySelector('.toast').remove()")
    page.click("Switch between light and dark")
    page.click("Pods", "nav a")
    page.shows("storefront")
    page.type("jjjjj")
    shot("console-pods", "storefront")
    page.resize(390, 800)
    page.press("Enter")
    shot("console-phone", "Details")


if __name__ == "__main__":
    programs, folder = pathlib.Path(sys.argv[1]).resolve() / "bin", pathlib.Path(sys.argv[2])
    s = Server(programs / "api-server")
    try:
        Shop(s.start()).fill()
        with Browser() as browser, console(programs / "coxctl", s.data / "kubeconfig/admin.conf") as link, browser.page(link) as page:
            take(page, folder)
    finally:
        s.remove()
